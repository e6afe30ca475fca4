/** The page "Overview", in VS Code and as an exported file. */
import { startSavablePage } from '../savedPage';
import { OverviewPage } from './overviewPage';

startSavablePage(OverviewPage);
