import { join } from 'path';
import { launchProgram } from './runProgram';

launchProgram(join(__dirname, 'documentWorker.js'), 'worker');
