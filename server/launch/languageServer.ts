import { join } from 'path';
import { runProgram } from './runProgram';

runProgram(join(__dirname, 'languageServer.js'), 'language-server');
