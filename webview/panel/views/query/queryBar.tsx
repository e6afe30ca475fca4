/** What is asked: connection, resource, namespace, selectors, limit, and how to read. */
import type { ComponentProps, VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { ALL_KINDS } from '#common/text/keyPrefix';
import {
  FIELD_FILTER,
  FILTERS,
  LABEL_FILTER,
  OTHER_FILTERS,
  TEXT_FILTER,
  type Filter,
} from '#common/text/listFilters';
import type { QueryField, QueryFix } from '#protocol/queries/check';
import type { Controller } from '../../controller';
import type { FocusTarget } from '../../state/focusTarget';
import type { FocusStops } from './focus';
import { canPin, isPinned } from '../../run/pinnedRun';
import {
  allKindsPrefix,
  emptyQuery,
  fixEdit,
  lacks,
  optionNeeds,
  setOptions,
} from '../../query/query';
import { isRunning } from '../../run/run';
import { offersCounters } from '../plan/runPlanView';
import { whyNoRun } from '../../state/texts';
import { Button, Checkbox, Dropdown, TextField } from '../controls/toolkit';
import { Combobox, type Suggestion } from '../controls/combobox';
import { Connection } from './connection';
import { historyEntries } from './history';
import { useKeySuggestions } from './keySuggestions';
import { useMediaQuery } from '../controls/mediaQuery';
import { Menu } from '../controls/menu';
import { fixByKey, PhaseHint, Problems, problemOf } from './problems';
import { SelectorInput } from './selectorInput';
import { focusById, type ViewProps } from '../view';
import type { PanelState } from '../../state/panelState';

const READ_MODES = [
  ['auto', 'auto'],
  ['pages', 'pages'],
  ['stream', 'stream'],
] as const;
const MATCH_RULES = [
  ['', 'Unset'],
  ['Exact', 'Exact'],
  ['NotOlderThan', 'NotOlderThan'],
] as const;
const SOURCES = [
  ['etcd', 'etcd'],
  ['watchCache', 'watch cache'],
] as const;

const ROOM_FOR_FIELDS = '(min-width: 720px)';
const ROOM_FOR_CONTAINS = '(min-width: 640px)';

export function QueryBar(view: ViewProps): VNode {
  const { state, controller } = view;
  const { store } = controller;
  const showsFields = useMediaQuery(ROOM_FOR_FIELDS);
  const showsContains = useMediaQuery(ROOM_FOR_CONTAINS);
  const room = { showsFields, showsContains };
  const [isSuggesting, setSuggesting] = useState(false);
  const fix = (field: QueryField, chosen: QueryFix): void => {
    controller.form.edit(fixEdit(field, chosen));
    focusField(chosen.fieldSelector === undefined ? field : 'fieldSelector', controller);
    if (chosen.runs) void controller.lists.run();
  };

  const problems = (...fields: QueryField[]): VNode => (
    <Problems state={state} fields={fields} isCovered={isSuggesting} onFix={fix} />
  );

  // A typed prefix keeps its text, since the user may go on to a longer one.
  const typed = useRef('');
  const isAllKinds = state.query.resource === allKindsPrefix(state.status);
  const resource =
    isAllKinds && typed.current !== state.query.resource ? ALL_KINDS : state.query.resource;
  const keySuggestions = useKeySuggestions(view, resource);
  const nameInput = (field: 'resource' | 'namespace') => ({
    label: field,
    problem: problemOf(state, field),
    onEnter: () => void controller.lists.run(),
    onKeyDown: (key: KeyboardEvent) => fixByKey(key, store.state, ['resource', 'namespace'], fix),
    onUse: (entered: boolean) => void controller.names.offer(`${field}s`, entered),
    onToggle: setSuggesting,
  });
  return (
    <section class="query-bar" aria-label="Query">
      <div class="query-row">
        <Connection {...view} />
        <Combobox
          {...nameInput('resource')}
          placeholder="pods"
          value={resource}
          isPartial={state.resourcesSoFar !== null}
          suggestions={() => [...keySuggestions(), ...resourcesOf(state)]}
          onInput={(text) => {
            typed.current = text;
            controller.form.edit({ resource: text });
          }}
        />
        <Combobox
          {...nameInput('namespace')}
          shownLabel="in"
          placeholder="all namespaces"
          value={state.query.namespace}
          suggestions={() => namespacesOf(state)}
          onInput={(namespace) => controller.form.edit({ namespace })}
        />
        <div class="query-run">
          <SelectorInput {...view} {...LABEL_FILTER} onToggle={setSuggesting} />
          {showsFields && <SelectorInput {...view} {...FIELD_FILTER} onToggle={setSuggesting} />}
          {textField(view, 'limit', 'limit', 'none')}
          <Button
            id="run"
            isPrimary
            disabled={whyNoRun(state) !== ''}
            onClick={() => void controller.lists.run()}
          >
            Run
          </Button>
          <Button
            id="stop"
            hidden={!isRunning(state.run) && !state.counting}
            onClick={() => controller.lists.stop()}
          >
            Stop
          </Button>
          <button
            type="button"
            id="more-button"
            class="menu-button more-button"
            title="More options and actions"
            aria-label="More"
            aria-expanded={state.moreOpen}
            aria-controls="more"
            onClick={() => store.dispatch({ type: 'more', open: !store.state.moreOpen })}
          >
            ⋯
          </button>
        </div>
        {showsContains && filterField(view, TEXT_FILTER)}
      </div>
      {problems('resource', 'namespace')}
      {problems('labelSelector', 'limit')}
      <Chips {...view} {...room} />
      <MoreOptions {...view} {...room} onToggle={setSuggesting} />
      {problems('fieldSelector')}
      <PhaseHint state={state} />
      {problems('resourceVersion', 'resourceVersionMatch', 'continueToken')}
    </section>
  );
}

/** All kinds, and then the resources. Empty until they arrive, so that early arrow keys count them too. */
function resourcesOf({ resources, resourcesSoFar, query }: PanelState): Suggestion[] {
  const named = (resourcesSoFar ?? resources)
    .toSorted((a, b) => Number(b.stored) - Number(a.stored))
    .map(({ name, kind, shortNames = [], stored }) => ({
      value: name,
      aliases: [...shortNames, kind.toLowerCase(), name.replace(/\..*/, '')],
      detail: stored ? `${kind} · stored` : kind,
    }));
  if (named.length === 0) return [];

  const detail = 'includes Secrets';
  return [{ value: ALL_KINDS, detail, isPreselected: query.resource === 'all' }, ...named];
}

const namespacesOf = ({ namespaces }: PanelState): Suggestion[] => [
  { value: '', text: 'all namespaces' },
  ...namespaces.map((value) => ({ value })),
];

interface OptionsProps extends ViewProps {
  /** The query bar has room for the Fields input, so the options leave it out. */
  readonly showsFields: boolean;
  readonly showsContains: boolean;
}

/** A removable chip for each option that is set while the options are folded. */
function Chips({ state: { query, moreOpen }, controller, ...room }: OptionsProps): VNode {
  const folded = {
    ...query,
    ...(room.showsFields && { fieldSelector: '' }),
    ...(room.showsContains && { contains: undefined }),
  };
  const options = moreOpen ? [] : setOptions(folded);
  return (
    <div class="chips" role="group" aria-label="Active options" hidden={options.length === 0}>
      {options.map(({ text, clear }) => (
        <button
          key={text}
          type="button"
          class="chip"
          aria-label={`Clear ${text}`}
          title={`Clear ${text}`}
          onClick={() => controller.form.edit(clear)}
        >
          <span class="chip-text">{text}</span>
          <span aria-hidden="true">×</span>
        </button>
      ))}
    </div>
  );
}

const textField = (
  { state, controller }: ViewProps,
  name: 'limit' | 'resourceVersion' | 'continueToken',
  label: string,
  placeholder: string,
): VNode => (
  <TextField
    id={name}
    class={`field ${name}`}
    label={label}
    placeholder={placeholder}
    value={state.query[name]}
    problem={problemOf(state, name)}
    onInput={(value) => controller.form.edit({ [name]: value })}
    onKeyDown={(event) => runOnEnter(event, controller)}
  />
);

/** Whether to hide an option that the source lacks. One that is set stays, so that the user can reset it. */
const isUnsupported = ({ status, query }: PanelState, name: keyof typeof optionNeeds): boolean =>
  lacks(status, optionNeeds[name]) && query[name] === emptyQuery[name];

const filterField = ({ state, controller }: ViewProps, filter: Filter): VNode => (
  <TextField
    key={filter.name}
    id={filter.label}
    class="field text-filter"
    label={filter.label}
    placeholder={filter.placeholder}
    value={state.query[filter.name] ?? ''}
    onInput={(value) => controller.form.edit({ [filter.name]: value === '' ? undefined : value })}
    onKeyDown={(event) => runOnEnter(event, controller)}
  />
);

/** Runs the query on Enter, unless that ends an input method's composition. */
function runOnEnter({ key, isComposing }: KeyboardEvent, controller: Controller): void {
  if (key === 'Enter' && !isComposing) void controller.lists.run();
}

interface MoreOptionsProps extends OptionsProps {
  readonly onToggle: (isSuggesting: boolean) => void;
}

function MoreOptions({ showsFields, showsContains, onToggle, ...view }: MoreOptionsProps): VNode {
  const { state, controller } = view;
  const { query, status } = state;
  const folded = OTHER_FILTERS.filter((filter) => filter !== TEXT_FILTER || !showsContains);
  return (
    <div class="query-row more" id="more" hidden={!state.moreOpen}>
      {!showsFields && <SelectorInput {...view} {...FIELD_FILTER} onToggle={onToggle} />}
      {folded.map((filter) => filter.placeholder !== '' && filterField(view, filter))}
      <Labelled text="Read mode" hidden={isUnsupported(state, 'readMode')}>
        <Dropdown
          label="Read mode"
          options={READ_MODES}
          value={query.readMode}
          onChange={(readMode) => controller.form.edit({ readMode })}
        />
      </Labelled>
      <Labelled
        text="Serve from"
        hint="Read from etcd, or from a copy in memory, as an API server's watch cache does."
        hidden={isUnsupported(state, 'serveFrom')}
      >
        <Dropdown
          class="source"
          label="Serve from"
          options={SOURCES}
          value={query.serveFrom ?? 'etcd'}
          onChange={(source) =>
            controller.form.edit({ serveFrom: source === 'etcd' ? undefined : source })
          }
        />
      </Labelled>
      {textField(view, 'resourceVersion', 'resourceVersion', 'latest')}
      <Labelled
        text="resourceVersionMatch"
        hint="Whether to read at exactly that resourceVersion, or at any that is not older"
      >
        <Dropdown
          id="resourceVersionMatch"
          label="resourceVersionMatch"
          options={MATCH_RULES}
          value={query.resourceVersionMatch}
          onChange={(resourceVersionMatch) => controller.form.edit({ resourceVersionMatch })}
        />
      </Labelled>
      {textField(view, 'continueToken', 'continue token', 'from an earlier list')}
      <Checkbox
        label="Skip unreadable objects"
        hidden={isUnsupported(state, 'skipUnreadable')}
        checked={query.skipUnreadable}
        onChange={(skipUnreadable) => controller.form.edit({ skipUnreadable })}
      />
      <Button
        hidden={lacks(status, 'compare')}
        onClick={closingMore(controller, () => controller.lists.compare())}
      >
        Compare ways to read…
      </Button>
      <RunActions {...view} />
      <Menu
        text="History"
        class="history"
        side="at-end"
        entries={() =>
          historyEntries(controller).map(
            (entry) => entry && { ...entry, act: closingMore(controller, entry.act) },
          )
        }
      />
    </div>
  );
}

/** Makes an action close ⋯ first, which would otherwise take the room of the action's result. */
const closingMore =
  ({ store }: Controller, act: () => unknown) =>
  (): void => {
    store.dispatch({ type: 'more', open: false });
    focusById('more-button');
    act();
  };

const MenuButton = (props: ComponentProps<'button'>): VNode => (
  <button type="button" class="menu-button" {...props} />
);

function RunActions({ state, controller }: ViewProps): VNode {
  const { store, outputs } = controller;
  const { run, detailsOpen, pinned } = state;
  const toggleDetails = (): void =>
    store.dispatch({ type: 'details', open: !store.state.detailsOpen });
  const isRunPinned = run !== null && isPinned(run, pinned);
  return (
    <div class="run-actions" hidden={!run || run.failure !== null}>
      <MenuButton
        id="details"
        title="Show more figures of this run"
        aria-expanded={detailsOpen}
        onClick={closingMore(controller, toggleDetails)}
      >
        Details
      </MenuButton>
      <MenuButton
        id="pin"
        title="Keep the figures of this run, to compare the next ones with it"
        hidden={!canPin(run)}
        aria-pressed={isRunPinned}
        onClick={closingMore(controller, () => store.dispatch({ type: 'pin', isOn: !isRunPinned }))}
      >
        Pin
      </MenuButton>
      <MenuButton
        title="Append this list to a query file"
        hidden={!canPin(run)}
        onClick={closingMore(controller, () => outputs.saveQuery())}
      >
        Save as query
      </MenuButton>
      <MenuButton
        title="Run the list again, and read the API server's /metrics before and after it"
        hidden={!offersCounters(state)}
        onClick={closingMore(controller, () => controller.lists.runWithCounters())}
      >
        Run with server counters
      </MenuButton>
    </div>
  );
}

/** Gives a control a visible label. Screen readers get the name from the control itself. */
function Labelled(props: {
  readonly text: string;
  readonly hint?: string;
  readonly hidden?: boolean;
  readonly children: VNode;
}): VNode {
  return (
    <div class="field" title={props.hint ?? props.text} hidden={props.hidden}>
      <span aria-hidden="true">{props.text}</span>
      {props.children}
    </div>
  );
}

/** The element id of a query field's input. A selector uses its label. */
const idOf = (field: QueryField): string =>
  FILTERS.find(({ name }) => name === field)?.label ?? field;

/** Where the focus moves when the focused element disappears. Call it after the first render. */
export function focusStops(): FocusStops {
  const [labels, run, stop] = [idOf('labelSelector'), 'run', 'stop'].map((id) =>
    document.getElementById(id),
  );
  if (!labels || !run || !stop) throw new Error('the query bar is not in the page');
  return { start: labels, stop, rest: [run, labels] };
}

/**
 * Moves the focus into the query bar, or opens the menu of connections. For the result of a check, the
 * first field with an error takes the focus.
 */
export function focusQuery(
  target: Exclude<FocusTarget, 'banner' | 'start'>,
  controller: Controller,
): void {
  if (target === 'connections') {
    document.querySelector<HTMLElement>('.connection [aria-expanded=false]')?.click();
    return;
  }

  const field =
    target === 'query'
      ? 'labelSelector'
      : target.problems.find(({ severity }) => severity === 'error')?.field;
  if (field) focusField(field, controller);
}

function focusField(field: QueryField, { store }: Controller): void {
  if (document.getElementById(idOf(field))?.closest('#more')) {
    store.dispatch({ type: 'more', open: true });
    store.show();
  }

  focusById(idOf(field));
}
