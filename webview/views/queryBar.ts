/** What is asked: connection, resource, namespace, selectors, limit, and how to read. */
import { counted } from '../../server/common/text/numbers';
import { queryFilters, type ListQuery, type ReadMode } from '../../server/protocol/model';
import { selectorFields, type QueryField, type SelectorField } from '../../server/protocol/check';
import { h, setAttribute, setHidden } from '../dom';
import type { Controller, FocusTarget } from '../controller';
import type { FocusStops } from '../focus';
import type { Ability } from '../../server/protocol/sources';
import { emptyQuery, lacks, moreFilters, optionNeeds } from '../query';
import { isRunning } from '../run';
import type { PanelState } from '../state';
import { whyNoRun } from '../texts';
import { button, checkbox, dropdown, textField, type TextControl } from '../toolkit';
import { chipsView } from './chips';
import { Combobox } from './combobox';
import { connectionView, type ConnectionView } from './connection';
import { historyMenu } from './history';
import { Problems, problemOf } from './problems';
import { selectorInput } from './selectorInput';
import type { View } from './view';

type Choices<V> = readonly [readonly [V, string], ...(readonly [V, string])[]];

const readModes: Choices<ReadMode> = [
  ['auto', 'auto'],
  ['pages', 'pages'],
  ['stream', 'stream'],
];

const matchRules: Choices<ListQuery['resourceVersionMatch']> = [
  ['', 'Unset'],
  ['Exact', 'Exact'],
  ['NotOlderThan', 'NotOlderThan'],
];

const textFields = [
  { name: 'limit', label: 'limit', placeholder: 'none' },
  { name: 'resourceVersion', label: 'resourceVersion', placeholder: 'latest' },
  { name: 'continueToken', label: 'continue token', placeholder: 'from an earlier list' },
] as const;

type TextFieldName = (typeof textFields)[number]['name'];

const sources: Choices<'etcd' | 'watchCache'> = [
  ['etcd', 'etcd'],
  ['watchCache', 'watch cache'],
];

/** A control that only some sources have, and the member of the query that it sets. */
type OptionalControl = readonly [element: HTMLElement, needs: Ability, sets?: keyof ListQuery];

const alwaysVisible: ReadonlySet<QueryField> = new Set(['resource', 'namespace', 'labelSelector']);

const problemsByRow = (applyFix: (field: QueryField, text: string) => void) => ({
  top: new Problems(['resource', 'namespace'], applyFix),
  labels: new Problems(['labelSelector'], applyFix),
  fields: new Problems(
    moreFilters.map(({ name }) => name),
    applyFix,
  ),
  rest: new Problems(
    ['limit', 'resourceVersion', 'resourceVersionMatch', 'continueToken'],
    applyFix,
  ),
});

export class QueryBar implements View {
  readonly element: HTMLElement;
  private readonly connection: ConnectionView;
  private readonly resource: Combobox;
  private readonly namespace: Combobox;
  private readonly selectors: Readonly<Record<SelectorField, Combobox>>;
  private readonly texts: Readonly<Record<TextFieldName, TextControl>>;
  private readonly readMode;
  private readonly match;
  private readonly skip;
  private readonly source;
  private readonly runButton;
  private readonly stopButton;
  private readonly more = h('div', { class: 'query-row more', id: 'more', hidden: true });
  private readonly moreButton;
  private readonly chips: View;
  private readonly problems: readonly Problems[];
  private readonly optional: readonly OptionalControl[];

  constructor(private readonly controller: Controller) {
    const run = (): void => void controller.run();
    this.connection = connectionView(controller);
    this.resource = nameInput(controller, 'resource', { placeholder: 'pods' });
    this.namespace = nameInput(controller, 'namespace', {
      shownLabel: 'in',
      placeholder: 'all namespaces',
    });
    this.selectors = Object.fromEntries(
      queryFilters.map((filter) => [filter.name, selectorInput(controller, filter)]),
    ) as Record<SelectorField, Combobox>;
    this.texts = Object.fromEntries(
      textFields.map(({ name, label, placeholder }) => [name, this.text(name, label, placeholder)]),
    ) as Record<TextFieldName, TextControl>;
    this.readMode = dropdown('Read mode', readModes, (readMode) => {
      controller.edit({ readMode });
    });
    this.match = dropdown('resourceVersionMatch', matchRules, (resourceVersionMatch) => {
      controller.edit({ resourceVersionMatch });
    });
    this.source = dropdown('Source', sources, (source) => {
      controller.edit({ serveFrom: source === 'etcd' ? undefined : source });
    });
    this.skip = checkbox('Skip unreadable objects', (skipUnreadable) => {
      controller.edit({ skipUnreadable });
    });
    this.runButton = button('Run', run, 'primary');
    this.stopButton = button('Stop', () => {
      controller.stop();
    });
    this.moreButton = this.createMoreButton();
    this.chips = chipsView(controller);
    const { top, labels, fields, rest } = problemsByRow((field, text) => {
      controller.edit({ [field]: text });
      this.focusField(field);
    });
    this.problems = [top, labels, fields, rest];
    this.optional = this.fillMore();
    this.element = h('section', { class: 'query-bar', 'aria-label': 'Query' });
    this.element.append(
      ...[this.topRow(), top.element, labels.element],
      ...[this.chips.element, this.more, fields.element, rest.element],
    );
  }

  /** Where the focus moves when the focused element disappears. */
  get focusStops(): FocusStops {
    return {
      start: this.selectors.labelSelector.input,
      stop: this.stopButton.element,
      rest: [this.runButton.element, this.selectors.labelSelector.input],
    };
  }

  /** For the result of a check, the first field with an error takes the focus. */
  focus(target: Exclude<FocusTarget, 'banner'>): void {
    if (target === 'connections') {
      this.connection.open();
      return;
    }
    const field =
      target === 'query'
        ? 'labelSelector'
        : target.problems.find(({ severity }) => severity === 'error')?.field;
    if (field) this.focusField(field);
  }

  private focusField(field: QueryField): void {
    if (!alwaysVisible.has(field)) {
      this.controller.store.dispatch({ type: 'more', open: true });
      this.controller.store.show();
    }
    if (field === 'resource') this.resource.input.focus();
    else if (field === 'namespace') this.namespace.input.focus();
    else if (field === 'resourceVersionMatch') this.match.element.focus();
    else if (field === 'labelSelector' || field === 'fieldSelector')
      this.selectors[field].input.focus();
    else this.texts[field].element.focus();
  }

  private topRow(): HTMLElement {
    return h(
      'div',
      { class: 'query-row' },
      this.connection.element,
      this.resource.element,
      this.namespace.element,
      h(
        'div',
        { class: 'query-run' },
        this.selectors.labelSelector.element,
        this.runButton.element,
        this.stopButton.element,
        this.moreButton,
      ),
    );
  }

  private text(field: TextFieldName, label: string, placeholder: string): TextControl {
    const control = textField(label, placeholder, (text) => {
      this.controller.edit({ [field]: text });
    });
    control.element.classList.add('field', field);
    control.element.addEventListener('keydown', (event) => {
      // The Enter that ends an input method's composition is not for us.
      if (event.key === 'Enter' && !event.isComposing) void this.controller.run();
    });
    return control;
  }

  private createMoreButton(): HTMLButtonElement {
    const more = h(
      'button',
      {
        type: 'button',
        class: 'menu-button more-button',
        title: 'More options, and history',
        'aria-label': 'More',
        'aria-expanded': 'false',
        'aria-controls': 'more',
      },
      '⋯',
    );
    more.addEventListener('click', () => {
      const open = !this.controller.store.state.moreOpen;
      this.controller.store.dispatch({ type: 'more', open });
    });
    return more;
  }

  private fillMore(): readonly OptionalControl[] {
    const compare = button('Compare read strategies…', () => {
      this.controller.compare();
    });
    this.source.element.classList.add('source');
    const readMode = labelled('Read mode', this.readMode.element);
    const source = labelled('Source', this.source.element);
    this.more.append(
      ...moreFilters.map(({ name }) => this.selectors[name].element),
      this.texts.limit.element,
      readMode,
      source,
      this.texts.resourceVersion.element,
      labelled('Version match', this.match.element),
      this.texts.continueToken.element,
      this.skip.element,
      compare.element,
      historyMenu(this.controller).element,
    );
    return [
      [readMode, optionNeeds.readMode, 'readMode'],
      [source, optionNeeds.serveFrom, 'serveFrom'],
      [this.skip.element, optionNeeds.skipUnreadable, 'skipUnreadable'],
      [compare.element, 'compare'],
    ];
  }

  /** A control that is set stays, so that the user can reset it. */
  private hideUnsupported({ status, query }: PanelState): void {
    for (const [element, needs, sets] of this.optional) {
      const isSet = sets !== undefined && query[sets] !== emptyQuery[sets];
      setHidden(element, lacks(status, needs) && !isSet);
    }
  }

  update(state: PanelState, previous: PanelState | null): void {
    this.connection.update(state, previous);
    if (state.query !== previous?.query) this.updateValues(state.query);
    if (state.resources !== previous?.resources) this.suggestResources(state);
    if (state.namespaces !== previous?.namespaces) {
      const names = state.namespaces.map((value) => ({ value }));
      this.namespace.setSuggestions([{ value: '', text: 'all namespaces' }, ...names]);
    }
    const checked = ['check', 'unmatched', 'run'] as const;
    if (checked.some((name) => state[name] !== previous?.[name])) this.updateCheck(state);
    if (state.moreOpen !== previous?.moreOpen) {
      setHidden(this.more, !state.moreOpen);
      setAttribute(this.moreButton, 'aria-expanded', String(state.moreOpen));
    }
    this.chips.update(state, previous);
    this.hideUnsupported(state);
    this.updateButtons(state);
  }

  private updateValues(query: ListQuery): void {
    this.resource.set(query.resource);
    this.namespace.set(query.namespace);
    for (const name of selectorFields) this.selectors[name].set(query[name]);
    for (const { name } of textFields) this.texts[name].set(query[name]);
    this.readMode.set(query.readMode);
    this.match.set(query.resourceVersionMatch);
    this.skip.set(query.skipUnreadable);
    this.source.set(query.serveFrom ?? 'etcd');
  }

  private suggestResources({ resources }: PanelState): void {
    const stored = resources.filter((resource) => resource.stored);
    const others = resources.filter((resource) => !resource.stored);
    this.resource.setSuggestions(
      [...stored, ...others].map(({ name, kind, stored }) => ({
        value: name,
        detail: stored ? `${kind} · stored` : kind,
      })),
    );
  }

  private updateCheck(state: PanelState): void {
    for (const problems of this.problems) problems.update(state);
    this.resource.setProblem(problemOf(state, 'resource'));
    this.namespace.setProblem(problemOf(state, 'namespace'));
    for (const { name } of textFields) this.texts[name].setProblem(problemOf(state, name));
    for (const name of selectorFields) {
      this.selectors[name].setProblem(problemOf(state, name));
      this.selectors[name].setRemark(requirements(state, name));
    }
  }

  private updateButtons(state: PanelState): void {
    const running = isRunning(state.run);
    this.runButton.setDisabled(whyNoRun(state) !== '');
    setHidden(this.stopButton.element, !running && !state.counting);
  }
}

function nameInput(
  controller: Controller,
  field: 'resource' | 'namespace',
  texts: { readonly shownLabel?: string; readonly placeholder: string },
): Combobox {
  return new Combobox({
    id: field,
    label: field,
    ...texts,
    onInput: (text) => {
      controller.edit({ [field]: text });
    },
    onEnter: () => void controller.run(),
    onUse: (entered) => void controller.names.offer(`${field}s`, entered),
  });
}

/** A selector that is refused has no requirements to count. */
function requirements(state: PanelState, field: SelectorField): string {
  const count =
    state.check?.[field === 'labelSelector' ? 'labelRequirements' : 'fieldRequirements'];
  const { refused } = problemOf(state, field);
  if (refused || count === undefined || state.query[field].trim() === '') return '';
  return counted(count, 'requirement');
}

/** Screen readers get the name from the control itself. */
function labelled(text: string, control: HTMLElement): HTMLElement {
  return h(
    'div',
    { class: 'field', title: text },
    h('span', { 'aria-hidden': 'true' }, text),
    control,
  );
}
