import { testBudgets } from './testBudgets';

testBudgets(['viewer', 'admin']);
