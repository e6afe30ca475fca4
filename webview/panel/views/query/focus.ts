/** Puts the focus into the query at the start, and moves it when the focused control is disabled or removed. */

export interface FocusStops {
  /** Takes the focus when the page opens. */
  readonly start: HTMLElement;
  /** Takes the focus while something runs. */
  readonly stop: HTMLElement;
  /** Fallbacks, in order. */
  readonly rest: readonly HTMLElement[];
}

const canTake = (element: HTMLElement): boolean =>
  element.isConnected && !element.hasAttribute('disabled') && element.closest('[hidden]') === null;

/** The parts of the page whose buttons continue a list. */
const READS_ON = '.footer, .run-token';

/** The rows, and the open tab in case it hides them. */
const resultStops = (): (HTMLElement | null)[] =>
  ['.grid', '[role=tab][aria-selected=true]'].map((each) =>
    document.querySelector<HTMLElement>(each),
  );

export class FocusKeeper {
  /** The control that had the focus before Stop. */
  private origin: HTMLElement | null = null;
  /** What had the focus last. */
  private last: HTMLElement | null = null;

  constructor(private readonly stops: FocusStops) {
    document.addEventListener('focusin', ({ target }) => {
      if (target instanceof HTMLElement) this.last = target;
    });

    // After a VS Code dialog, the focus returns to the page but not to a control.
    window.addEventListener('focus', () => {
      const { last } = this;
      if (document.activeElement !== document.body || !last) return;

      if (canTake(last)) last.focus({ preventScroll: true });
      else if (canTake(stops.stop)) {
        // The run that the user confirmed has started before the focus came back.
        this.origin = last;
        stops.stop.focus({ preventScroll: true });
      }
    });
  }

  /** @param held What had the focus before the page changed. */
  afterChange(held: Element | null, running: boolean): void {
    if (this.last === null) this.toStart();
    if (!(held instanceof HTMLElement) || held === document.body) return;

    if (canTake(held)) {
      if (held !== this.stops.stop) this.origin = null;

      // An element loses the focus when it moves in the DOM.
      if (document.activeElement === document.body) held.focus({ preventScroll: true });
      return;
    }

    if (running && held !== this.stops.stop) this.origin = held;

    // The library's buttons take the focus again at the next frame after they are switched on.
    requestAnimationFrame(() => this.moveFrom(held));
  }

  /**
   * Puts the focus into the query. If the page does not have the focus, the query gets it when the user
   * comes over: taking it would close a quick pick, or interrupt typing in the editor.
   */
  toStart(): void {
    const { start } = this.stops;
    if (!canTake(start)) return;

    this.last = start;
    const { activeElement } = document;
    if (document.hasFocus()) start.focus();
    else if (activeElement instanceof HTMLElement) activeElement.blur();
  }

  private moveFrom(held: HTMLElement): void {
    const { activeElement } = document;
    const isElsewhere =
      activeElement !== null && activeElement !== document.body && activeElement !== held;
    if (isElsewhere) return;

    const { origin, stops } = this;

    // When a run starts, the focus goes to Stop. When Stop disappears, it goes back.
    const next = held === stops.stop ? origin : stops.stop;

    // After the last page, one more Enter on Run would drop the pages.
    const pressed = held === stops.stop ? origin : held;
    const results = pressed?.closest(READS_ON) ? resultStops() : [];
    [held, next, ...results, ...stops.rest]
      .find((element) => element !== null && canTake(element))
      ?.focus();
  }
}
