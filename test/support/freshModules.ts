/** Makes each test file load the source again, so that only its own mocks apply. */
import { vi } from 'vitest';

vi.resetModules();
