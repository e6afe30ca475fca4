/** The page "Audit log", in VS Code and as an exported file. */
import { startSavablePage } from '../savedPage';
import { AuditPage } from './auditPage';

startSavablePage(AuditPage);
