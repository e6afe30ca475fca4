import { afterAll, beforeAll, describe, expect } from 'vitest';
import { connect } from '#engine/etcd/connect';
import { allEtcdVersions } from '#test/etcd/etcdServer';
import { notReadOnly } from '#test/etcd/readOnly';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { canStream, startSubject, subjectNames } from '#test/lists/storeSubjects';
import { listSuite, loadSuite, type SuiteRig } from './listSuite';

describe.each(subjectNames(allEtcdVersions))('%s', (name) => {
  let rig: SuiteRig;
  beforeAll(async () => {
    // Own etcd: the contract compacts it and checks exact revisions.
    const subject = await startSubject(name);
    await loadSuite(subject);
    const proxy = await startRecordingProxy(subject.endpoint);
    rig = { subject, proxy, reader: connect({ endpoints: [proxy.endpoint] }) };
  });
  afterAll(async () => {
    rig.reader.close();
    await rig.proxy.close();
    await rig.subject.stop();
    expect(rig.proxy.everPaths).toContain('/etcdserverpb.KV/Range');
    expect(notReadOnly(rig.proxy.everPaths)).toEqual([]);
  });
  // Without RangeStream a list reads pages whether the stream is on or off.
  for (const stream of canStream(name) ? [false, true] : [true]) listSuite(name, stream, () => rig);
});
