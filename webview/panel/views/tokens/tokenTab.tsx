/** The run's token, and the inspector: paste anything, see what it says and whether the API server would take it. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { TokenVerdict } from '#common/text/tokenVerdict';
import type { RevisionCheck, TokenFacts } from '#protocol/messages/token';
import { queryText } from '#protocol/wording/queryText';
import type { PanelState } from '../../state/panelState';
import { continuedQuery, requestOfToken } from '../../tokens/continuedQuery';
import { checkTitle, shownIndex, type CheckedToken, type TokenForm } from '../../tokens/tokenState';
import { Button, TextField } from '../controls/toolkit';
import { factsTable, type Fact } from './factsTable';
import { Menu } from '../controls/menu';
import type { MenuEntry } from '../controls/menuList';
import { originRow, RunToken } from './runToken';
import { focusById, type ViewProps } from '../view';

const refusals: Readonly<Record<Exclude<TokenVerdict, 'ok'>, string>> = {
  credential: 'Invalid: this is a credential',
  notAToken: 'Invalid: not a continue token',
  unrecognizedVersion: 'kube-apiserver does not know its version',
  zeroRevision: 'Invalid: resourceVersion is zero',
  emptyStart: 'Invalid: the start key is empty',
  uncleanStart: 'Invalid: the start key could point outside the listed resource',
};

interface Verdict {
  readonly kind: 'ok' | 'unknown' | 'warning' | 'refused';
  readonly title: string;
  /** A sentence, or empty. */
  readonly detail: string;
}

const marks: Readonly<Record<Verdict['kind'], string>> = {
  ok: '✓',
  unknown: '?',
  warning: '!',
  refused: '✕',
};

const checkKinds: Readonly<Record<RevisionCheck['kind'], Verdict['kind']>> = {
  available: 'ok',
  compacted: 'warning',
  elsewhere: 'unknown',
  failed: 'unknown',
};

/** Says whether a token is valid, fits the query and has expired, in that order. */
function verdictsOf(facts: CheckedToken): Verdict[] {
  const { verdict, advice = '', otherList, onEtcd, resourceVersion } = facts;
  if (verdict !== 'ok') {
    const isDamaged = verdict === 'notAToken' && advice !== '';
    const title = isDamaged ? 'kube-apiserver cannot decode it' : refusals[verdict];
    return [{ kind: 'refused', title, detail: advice }];
  }

  const verdicts: Verdict[] = [];
  if (otherList !== undefined) {
    verdicts.push({ kind: 'warning', title: 'Does not fit the query', detail: otherList });
  }

  if (onEtcd) {
    const title = checkTitle(onEtcd, facts.checkedAt);
    verdicts.push({ kind: checkKinds[onEtcd.kind], title, detail: onEtcd.detail });
  }

  if (verdicts.length > 0) return verdicts;

  return resourceVersion.startsWith('-')
    ? [{ kind: 'ok', title: 'Valid', detail: facts.revisionMeaning }]
    : [{ kind: 'ok', title: 'Valid format', detail: 'Not checked whether it has expired.' }];
}

function resumeRow(facts: TokenFacts, hasOrigin: boolean): Fact {
  // A token does not name its resource, so the text around it or the query supplies the prefix.
  const listed = facts.listed && `for ${facts.listed}${hasOrigin ? '' : ', as in the query'}`;
  return ['Resumes at', facts.resumesAt, true, listed ?? ''];
}

function requestRow(state: PanelState): Fact {
  const request = requestOfToken(state);
  if (request) return ['Request', queryText(request), true];

  return [
    'Selector',
    'Unknown: the token came without its request. Check Labels and Fields before you run it.',
  ];
}

function verdictViews(facts: CheckedToken): VNode[] {
  const hasWhy = facts.verdict !== 'ok' && facts.advice === undefined;
  return verdictsOf(facts).map(({ kind, title, detail }) => (
    <div class={`verdict ${kind}`}>
      <p class="verdict-title">
        <span aria-hidden="true">{`${marks[kind]} `}</span>
        {title}
      </p>
      {detail !== '' && <p>{detail}</p>}
      {facts.upstreamError !== '' && (
        <p>
          <code>{facts.upstreamError}</code>
        </p>
      )}
      {hasWhy && <p class="quiet">{facts.why}</p>}
    </div>
  ));
}

const FIELDS: readonly (readonly [keyof TokenForm, string])[] = [
  ['version', 'Format (v)'],
  ['resourceVersion', 'Revision (rv)'],
  ['start', 'Start key (start)'],
];

/** Whether the inspector has the run's newest token. An earlier one stays in view, with the buttons that step to it. */
function inspectsRunToken({ run, token }: PanelState): boolean {
  if (!run || !token.facts || token.failure) return false;

  const isNewest = shownIndex(run, token) === run.tokens.length - 1;
  return isNewest && run.tokens.at(-1)?.token === token.facts.token;
}

export function TokenTab(view: ViewProps): VNode {
  const { state, controller } = view;
  const { token, run, ready } = state;
  const { failure, origin } = token;

  const isOwnList = origin !== null || token.request !== null || token.facts?.isListOfText === true;

  // The previous token's details are hidden while the fields are invalid.
  const facts = failure ? null : token.facts;

  // Each run has its own first token, so this also shows a run that began and ended in one frame.
  const firstRunToken = run?.tokens[0];
  const hasRunToken = firstRunToken !== undefined;
  const fold = useRef<HTMLDetailsElement>(null);

  // A token that the user asked to inspect comes before the run's.
  const [isFirst, setIsFirst] = useState(false);

  // The inspector folds away below the run's token, unless it is in use.
  useLayoutEffect(() => {
    if (!fold.current) return;

    const isInUse = fold.current.matches(':focus-within');
    fold.current.open = !hasRunToken || isInUse;
    if (!isInUse) setIsFirst(false);
  }, [firstRunToken]);
  useLayoutEffect(() => {
    if (!ready || !fold.current || !controller.inspector.takeFocusRequest()) return;

    fold.current.open = true;
    setIsFirst(true);
    focusById('token-paste');
  });
  return (
    <div class={inspectsRunToken(state) ? 'token-tab same-token' : 'token-tab'}>
      {!isFirst && <RunToken {...view} />}
      <details class="token-fold" ref={fold}>
        <summary hidden={!hasRunToken}>
          {isFirst ? 'Inspected token' : 'Inspect another token'}
        </summary>
        <div class="token-result">
          <TextField
            id="token-paste"
            class="token-paste"
            label="Continue token"
            placeholder="Paste a token, a URL with one, or a JSON list’s metadata"
            rows={3}
            value={token.text}
            onInput={(text) => controller.inspector.paste(text)}
          />
          <div class="token-result" role="status" aria-live="polite">
            {facts && verdictViews(facts)}
          </div>
          {token.facts &&
            token.facts.verdict !== 'credential' &&
            fieldsOf(token.edited ?? token.facts, view)}
          <p class="failure-sentence" role="alert" hidden={failure === null}>
            {failure?.sentence}
          </p>
          {facts && facts.verdict !== 'credential' && (
            <div class="token-result">
              {facts.resumesAt !== '' &&
                factsTable('Token details', [
                  resumeRow(facts, isOwnList),
                  originRow(facts.start),
                  requestRow(state),
                ])}
              {actionsOf(facts, view)}
            </div>
          )}
        </div>
      </details>
      {isFirst && hasRunToken && (
        <p class="quiet run-token-lead">The last run has its own token:</p>
      )}
      {isFirst && <RunToken {...view} />}
    </div>
  );
}

function fieldsOf(shown: TokenForm, { controller: { store, inspector } }: ViewProps): VNode {
  const edit = (name: keyof TokenForm, text: string): void => {
    const { version, resourceVersion, start } = store.state.token.edited ?? shown;
    inspector.edit({ version, resourceVersion, start, [name]: text });
  };

  return (
    <div class="token-fields" role="group" aria-label="Token fields">
      {FIELDS.map(([name, label]) => (
        <TextField
          class={`field token-field ${name}`}
          label={label}
          value={shown[name]}
          onInput={(text) => edit(name, text)}
        />
      ))}
    </div>
  );
}

function actionsOf(facts: TokenFacts, { state, controller }: ViewProps): VNode {
  const { origin } = state.token;
  const { outputs, inspector } = controller;
  const repair = (): void => {
    inspector.paste(facts.repaired ?? '', origin);

    // The button is about to disappear.
    focusById('token-paste');
  };

  const use = (): void => controller.form.edit(continuedQuery(controller.store.state, facts.token));
  const copyEntries = (): MenuEntry[] => [
    { text: 'Token', act: () => outputs.copy(facts.token, 'token') },
    { text: 'Start key', act: () => outputs.copy(facts.start, 'start key') },
    { text: 'As JSON', act: () => outputs.copy(facts.json, 'token as JSON') },
  ];
  return (
    <div class="actions">
      {facts.repaired !== undefined && (
        <Button isPrimary onClick={repair}>
          Repair the token
        </Button>
      )}
      <Button disabled={facts.verdict !== 'ok'} onClick={use}>
        Use in query
      </Button>
      <Menu text="Copy" side="above" entries={copyEntries} />
    </div>
  );
}
