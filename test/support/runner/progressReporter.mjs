// A reporter for vitest that prints a line after each tenth of the test files.
const STEPS = 10;

export default class ProgressReporter {
  total = 0;
  done = 0;

  onInit({ logger }) {
    this.logger = logger;
  }

  onTestRunStart(files) {
    this.total = files.length;
  }

  onTestModuleEnd() {
    this.done++;
    if (this.done % Math.ceil(this.total / STEPS) === 0 && this.done < this.total) {
      this.logger.log(`${this.done} of ${this.total} test files done`);
    }
  }
}
