/** The Explain tab's part of the state, and how each message changes it. */
import type { Failure } from '#protocol/messages/errors';
import type { ExplainedList, GivenCost } from '#protocol/messages/explain';
import type { ListQuery } from '#protocol/model';
import type { RequestInLog } from '#protocol/queries/queryToExplain';

export interface ExplainState {
  readonly given: GivenCost;
  /** A run fills the inputs until the user types or measures. */
  readonly givenBy: 'nobody' | 'command' | 'example' | 'run' | 'user';
  readonly answer: ExplainedList | null;
  /** The query that the answer explains. */
  readonly query: ListQuery | null;
  /** Set if that query is a request of an audit log. */
  readonly inLog?: RequestInLog | undefined;
  /** A sample is being read. */
  readonly measuring: boolean;
  readonly failure: Failure | null;
}

export type ExplainMessage =
  | { readonly type: 'givenCost'; readonly patch: Partial<GivenCost> }
  /** Undefined: the run no longer applies. */
  | { readonly type: 'givenByRun'; readonly given: GivenCost | undefined }
  | {
      readonly type: 'givenByCommand';
      readonly counts: Partial<GivenCost> | undefined;
      readonly isExample: boolean;
    }
  | { readonly type: 'explaining'; readonly measuring: boolean }
  /** The answer is out of date. */
  | { readonly type: 'explainStale' }
  | {
      readonly type: 'explained';
      readonly query: ListQuery;
      readonly inLog?: RequestInLog | undefined;
      readonly answer: ExplainedList;
    }
  | { readonly type: 'explainFailed'; readonly failure: Failure };

export const nothingExplained: ExplainState = {
  given: { keys: '', matchRate: '', objectSize: '', clustered: false },
  givenBy: 'nobody',
  answer: null,
  query: null,
  measuring: false,
  failure: null,
};

export function reduceExplain(explain: ExplainState, message: ExplainMessage): ExplainState {
  switch (message.type) {
    case 'givenCost': {
      // A run's checkpoints and a sample fit only their own figures.
      const { keys, matchRate, objectSize, clustered } = { ...explain.given, ...message.patch };
      return { ...explain, given: { keys, matchRate, objectSize, clustered }, givenBy: 'user' };
    }
    case 'givenByRun': {
      const { given } = message;
      return {
        ...explain,
        given: given ?? nothingExplained.given,
        givenBy: given ? 'run' : 'nobody',
      };
    }
    case 'givenByCommand': {
      const { counts, isExample } = message;
      const given = { ...nothingExplained.given, ...counts };
      const origin = isExample ? 'example' : 'command';
      return { ...explain, given, givenBy: counts ? origin : 'nobody' };
    }
    case 'explaining':
      return { ...explain, measuring: message.measuring, failure: null };
    case 'explainStale':
      return { ...explain, query: null };
    case 'explained': {
      const { query, inLog, answer } = message;
      return { ...explain, query, inLog, answer, measuring: false, failure: null };
    }
    case 'explainFailed': {
      const { failure } = message;

      // Cancelling is not an error.
      const shown = failure.code === 'cancelled' ? null : failure;
      return { ...explain, measuring: false, failure: shown };
    }
  }
}
