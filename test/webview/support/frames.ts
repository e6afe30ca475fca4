/** Frames for page code in Node. They stay for the whole run: a timer may ask for one after its test has ended. */
export function stubFrames(): void {
  globalThis.requestAnimationFrame = (show) => {
    queueMicrotask(() => {
      show(0);
    });
    return 1;
  };
  globalThis.cancelAnimationFrame = () => undefined;
}
