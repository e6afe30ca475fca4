/** When `resources --storage` may say that no resource mixes encryption keys. */
import { createCipheriv } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { encryptionKeyOf } from '#engine/kube/decode/encoding';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { keptContext } from './support';

const ALL_CLEAR = 'No resource mixes';
const secret = Buffer.alloc(32, 7);

/** 64 bytes of ciphertext, which begin with `start`. */
const sealed = (prefix: string, start = ''): Uint8Array =>
  concatBytes(utf8(`k8s:enc:${prefix}:${start}`), Buffer.alloc(64 - start.length, 0xc8));

const kmsV2 = (keyId: string): Uint8Array =>
  utf8(`k8s:enc:kms:v2:hsm:\n\x03a:b\x12${String.fromCharCode(keyId.length)}${keyId}\x1a\x01d`);

async function start(values: Record<string, Uint8Array>, keyNames: readonly string[] = []) {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  for (const [key, value] of Object.entries(values)) etcd.store.put(utf8(key), value);
  const keys = keyNames.map((name) => ({ name, secret: secret.toString('base64') }));
  const config = JSON.stringify({
    kind: 'EncryptionConfiguration',
    apiVersion: 'apiserver.config.k8s.io/v1',
    resources: [{ resources: ['secrets'], providers: [{ aesgcm: { keys } }] }],
  });
  return async (command = 'resources --storage -y') => {
    const argv = [...command.split(' '), `--endpoints=${etcd.endpoint}`];
    const kept = keptContext({
      clock: systemClock,
      invocation: { program: 'etcd-list', argv },
      readFile: () => Promise.resolve(utf8(config)),
    });
    const code = await runApp(argv, kept.context, '0');
    const said = kept.notes.join('\n');
    expect(code, said).toBe(0);
    return { said, printed: kept.rows.join('') };
  };
}

const secrets = (...values: Uint8Array[]): Record<string, Uint8Array> =>
  Object.fromEntries(values.map((value, i) => [`/registry/secrets/web/s${i}`, value]));

it.each([
  ['some', [sealed('aescbc:v1:a'), utf8('{}')], true],
  ['all', [sealed('aescbc:v1:a'), sealed('aescbc:v1:b')], false],
  ['no', [utf8('{}')], false],
])('says how to list unencrypted objects if %s are encrypted', async (_, values, isSaid) => {
  const run = await start(secrets(...values));
  const { printed } = await run();
  const hint = /under ENCRYPTION in: etcd-list get secrets -A --show-storage .*--endpoints/;
  expect(hint.test(printed)).toBe(isSaid);
});

describe('the name of a key', () => {
  it.each([
    ['aescbc:v1', 'team:blue'],
    ['aescbc:v1', 'plain'],
    ['aescbc:v1', 'k-2025-07-01T08:15:00Z'],
    ['secretbox:v1', 'k-2025-07-01T08:15:00Z'],
    ['aesgcm:v1', 'k-2025-07-01T08:15:00+05:30'],
    ['aesgcm:v1', 'plain'],
    ['kms:v2', 'plain'],
  ])('is whole for %s and %s, even if the ciphertext has a colon', (scheme, name) => {
    for (const first of ['', ':', 'a:', '12:']) {
      expect(encryptionKeyOf(sealed(`${scheme}:${name}`, first))?.keyName).toBe(name);
    }
  });

  it('has colons for kms v1, but not for v2', () => {
    expect(encryptionKeyOf(sealed('kms:v1:arn:hsm:7', '\0:'))?.keyName).toBe('arn:hsm:7');
    const timed = sealed('kms:v2:T08', '15:00Z:');
    expect(encryptionKeyOf(timed)?.keyName).toBe('T08');
  });

  it('tells apart two rotations within an hour', async () => {
    const names = ['k-2025-07-01T08:15:00Z', 'k-2025-07-01T08:45:00Z'];
    const run = await start(secrets(...names.map((name) => sealed(`aescbc:v1:${name}`))));
    expect((await run()).printed).toContain(
      `secrets: mixed encryption: 1 with aescbc (${names[0]}), 1 with aescbc (${names[1]})`,
    );
  });

  it('comes from the encryption config, and is in doubt without it', async () => {
    const names = ['team:blue', 'team:red'];
    const values = names.map((name, i) => {
      const nonce = Buffer.alloc(12, 1);
      const cipher = createCipheriv('aes-256-gcm', secret, nonce);
      cipher.setAAD(utf8(`/registry/secrets/web/s${i}`));
      const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: `s${i}` } };
      const body = [cipher.update(JSON.stringify(object)), cipher.final(), cipher.getAuthTag()];
      return concatBytes(utf8(`k8s:enc:aesgcm:v1:${name}:`), nonce, ...body);
    });
    const run = await start(secrets(...values), names);
    expect((await run()).printed).toMatch(/^Resources may still mix .* 2 objects .* after a colon/);
    expect((await run('resources --storage -y -o json')).said).toContain('after a colon');
    for (const command of ['resources --storage -y', 'get secrets --show-storage']) {
      const { printed } = await run(`${command} --encryption-config=file`);
      expect(printed).toMatch(/v1 +aesgcm \(team:blue\)\n.*v1 +aesgcm \(team:red\)\n/);
    }
  });

  it('is not in doubt because one of many ciphertexts starts like a name', async () => {
    const values = [...Array<string>(30).fill(''), 'x:'].map((first) =>
      sealed('aesgcm:v1:one', first),
    );
    expect((await (await start(secrets(...values)))()).printed).toContain(ALL_CLEAR);
  });
});

describe('kms', () => {
  it('counts by version and key ID', async () => {
    const run = await start(secrets(kmsV2('old'), kmsV2('new'), sealed('kms:v1:hsm')));
    const { printed } = await run('resources --storage -y -o json');
    const stored = [
      ['v2', 'old'],
      ['v2', 'new'],
      ['v1', null],
    ].map(([version, keyId]) => ({
      encryption: { provider: 'kms', keyName: 'hsm', version, keyId },
    }));
    expect(JSON.parse(printed)).toMatchObject({ resources: [{ stored }] });
    expect((await run()).printed).toContain('\nThe key of 1 object is unknown (only kms v2');
    expect((await run('get secrets --show-storage')).printed).toContain('kms v2 (hsm, key ID old)');
  });

  it('gives the all-clear for one key ID', async () => {
    const run = await start(secrets(kmsV2('new'), kmsV2('new')));
    expect((await run()).printed).toContain(ALL_CLEAR);
  });
});

it.each([
  [sealed('kms:v1:hsm'), 'only kms v2 stores a key ID'],
  [sealed('kms:v2:hsm'), 'the value is damaged'],
  [utf8('k8s:enc:aescbc:v1:cut'), 'the value is damaged'],
])('gives no all-clear if a key is unknown: %#', async (value, reason) => {
  const { printed } = await (await start(secrets(value)))();
  expect(printed.split('\n')[0]).toBe(
    `Resources may still mix encryption keys: the key of 1 object is unknown (${reason}).`,
  );
});

it('counts encrypted keys that belong to no resource', async () => {
  const run = await start({
    '/registry/masterleases/a': sealed('aescbc:v1:old'),
    '/registry/masterleases/b': sealed('aescbc:v1:new'),
    '/registry/ranges/serviceips': utf8('text'),
  });
  const { printed, said } = await run();
  expect(printed).toMatch(/^\/registry\/masterleases\/: mixed encryption/);
  expect(said).toContain('not resources: ranges/serviceips\n');
});

describe('OpenShift', () => {
  const values = {
    '/kubernetes.io/secrets/web/a': sealed('aescbc:v1:8'),
    '/openshift.io/routes/web/a': sealed('aescbc:v1:7'),
    '/openshift.io/routes/web/b': sealed('aescbc:v1:8'),
    '/openshift.io/oauth/accesstokens/a': sealed('aescbc:v1:8'),
    '/openshift.io/oauth/clients/console': utf8('{}'),
  };

  it('names the root that was not counted', async () => {
    const run = await start(values);
    const command = 'resources --storage -y --root=/kubernetes.io';
    const gap =
      'the keys below /openshift.io were not counted (run again with --root /openshift.io)';
    expect((await run(command)).printed).toContain(`may still mix encryption keys: ${gap}.\n`);
    const { printed, said } = await run(`${command} -o json`);
    expect(JSON.parse(printed)).toMatchObject({ otherRoots: ['/openshift.io'] });
    expect(said).toContain(gap);
  });

  it('counts the second root', async () => {
    const run = await start(values, ['8']);
    const { printed } = await run(
      'resources --storage -y --root=/openshift.io --encryption-config=file',
    );
    expect(printed.match(/^.*: mixed .*/gm)).toEqual([
      'routes: mixed encryption: 1 with aescbc (7), 1 with aescbc (8)',
    ]);
    expect(printed).toMatch(/^\/openshift.io\/oauth\/clients\/ +1 .* none$/m);
    expect(printed).not.toContain('unreadable');
  });

  it('names the roots in the history of a prefix outside of them', async () => {
    const run = await start(values);
    const roots = 'below /kubernetes.io/ and /openshift.io/';
    expect((await run('history /registry/ --deleted')).said).toContain(roots);
    for (const prefix of ['/kubernetes.io/pods/', '--prefix=/', '--prefix=']) {
      expect((await run(`history ${prefix} --deleted`)).said).not.toContain(roots);
    }
  });
});
