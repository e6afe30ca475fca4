/** A line for each watch cache of the connection, with what stops it. */
import type { VNode } from 'preact';
import { counted, mebibytes } from '#common/text/numbers';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import { Button } from '../controls/toolkit';
import { Buttons, settingActions } from '../run/failure';
import type { ViewProps } from '../view';

const states: Readonly<Record<WatchCacheInfo['state'], string>> = {
  filling: 'loading',
  ready: 'ready',
  refilling: 'refreshing',
  stopped: 'stopped',
};

function watchCacheText(info: WatchCacheInfo): string {
  const { state, resource, objects, bytes, limitBytes, interrupted, failure } = info;
  const why = failure ?? interrupted;
  const head = `This extension's local watch cache of ${resource} · ${states[state]}`;
  const size = `${counted(objects, 'object')} · ${mebibytes(bytes)} of at most ${mebibytes(limitBytes)}`;
  const line = state === 'stopped' ? head : `${head} · ${size}`;
  return why === undefined ? line : `${line}. ${why}`;
}

function revisionText({ state, revision, snapshots }: WatchCacheInfo): string | undefined {
  if (revision === '0' || state !== 'ready') return undefined;
  return `At revision ${revision}, with ${counted(snapshots, 'snapshot')} in memory`;
}

export function WatchCacheList({ state: { watchCaches }, controller }: ViewProps): VNode {
  const line = (info: WatchCacheInfo): VNode => {
    const { resource, state, failure = '' } = info;
    return (
      <div key={resource} class="watch-cache">
        <p title={revisionText(info)}>{watchCacheText(info)}</p>
        <Buttons actions={settingActions(controller, failure)} />
        <Button
          aria-label={`${state === 'stopped' ? 'Dismiss' : 'Stop local'} cache of ${resource}`}
          onClick={() => controller.send('stopWatchCache', { resource })}
        >
          {state === 'stopped' ? 'Dismiss' : 'Stop local cache'}
        </Button>
      </div>
    );
  };

  return (
    <section class="watch-caches" aria-label="Watch caches" hidden={watchCaches.length === 0}>
      {watchCaches.map(line)}
    </section>
  );
}
