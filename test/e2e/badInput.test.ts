/** Invalid and hostile input gets a clear error, and is never executed or rendered. */
import { afterAll, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { allSaid, clearNotifications, connectByPalette } from './support/parts';
import { pods } from './support/pods';
import { deadEndpoint } from './support/ports';
import { token } from './support/tokens';
import { until } from './support/waiting';

const attack = '"><img src=x onerror=alert(1)>';
const link = '[click](command:workbench.action.closeWindow)';
const attackToken = token({ rv: 7, start: `web/${attack}${link}` });

const files = {
  'hostile.yaml': `metadata:\n  continue: ${attackToken}\n`,
  'hook.log': 'Error: failed calling webhook "www._a_.example.com": EOF\n',
};

let etcd: DemoEtcd | undefined;
/** The etcd named `held` answers no page of a list until this promise resolves. */
let held: Promise<void> | undefined;

/** Whether the newest call reads a list's page, and not the sample before it. */
function readsPage(): boolean {
  const { limit = 0n } = (etcd?.calls.at(-1)?.request ?? {}) as { limit?: bigint };
  return limit >= 500n;
}

async function prepare() {
  etcd = await startDemoEtcd({ onCall: () => (readsPage() ? held : undefined) });
  for (const [key, value] of pods(2000)) etcd.store.put(Buffer.from(key), Buffer.from(value));
  const connections = [{ name: 'held', endpoints: [etcd.endpoint] }];
  return { settings: { 'etcdList.demoPods': 2000, 'etcdList.connections': connections } };
}

afterAll(() => etcd?.stop());

const options = { name: 'bad input', files, prepare, newWindow: false } as const;

describeVSCode([newestVSCode], options, (workbench) => {
  it('refuses an invalid endpoint in the input box, and reports one where nothing listens', async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await connectByPalette(code, /New etcd connection…/);
    await code.answer('not an endpoint!!');
    const message = code.quickInput.locator('.quick-input-message');
    const refusal =
      '"not an endpoint!!" is not an endpoint: write it as host:port or https://host:port.';
    await message.filter({ hasText: refusal }).waitFor();
    await code.screenshot('no endpoint');

    const dead = await deadEndpoint();
    await code.answer(dead);
    await code.quickInput.getByText(/name for this connection/).waitFor();
    await code.quickBox.press('Enter');
    const failure = panel.frame.getByRole('tabpanel').getByText(/^etcd at /);
    await failure.filter({ hasText: `etcd at ${dead}` }).waitFor();
    expect(await failure.innerText()).toMatch(
      /^etcd at \S+ cannot be reached \(.+\): check the address and the member's health\.$/,
    );
    await code.screenshot('no etcd');
    // The input box reopens, so that the user can correct the endpoint.
    await until(
      'the refused endpoint in the input box',
      async () => (await code.quickBox.inputValue()) === dead,
    );
    await code.page.keyboard.press('Escape');
    await code.quickInput.waitFor({ state: 'hidden' });
    await clearNotifications(code);
  });

  it('shows markup in a token as text, in hover and inspector', async () => {
    const code = workbench();
    await code.openFile('hostile.yaml');
    const hover = await code.hoverOver(attackToken.slice(0, 30), /Inspect/);
    await code.screenshot('markup hover');
    const text = await hover.innerText();
    expect(text).toContain(attack);
    expect(text).toContain(link);
    expect(await hover.locator('img').count()).toBe(0);
    expect(await hover.locator('a').allInnerTexts()).toEqual(['Inspect']);
    await hover.getByText('Inspect', { exact: true }).click();
    const panel = await ListPanel.find(code);
    await panel.frame.getByRole('cell').filter({ hasText: attack }).first().waitFor();
    expect(await panel.frame.locator('img').count()).toBe(0);
    await code.screenshot('markup inspector');
    await panel.tab('Results').click();
    expect(code.panelErrors).toEqual([]);
  });

  it('shows the name in an error line as text', async () => {
    const code = workbench();
    await code.openFile('hook.log');
    const hover = await code.hoverOver('calling', /admission webhook/);
    expect(await hover.innerText()).toContain('www._a_.example.com');
    expect(await hover.locator('a, em').count()).toBe(0);
    await code.palette('View: Close Editor');
  });

  it('runs in two windows at once, and stopping in one does not stop the other', async () => {
    const code = workbench();
    const first = await ListPanel.find(code);
    await first.connect('Demo cluster');
    const second = await code.openAnother();
    let release = (): void => undefined;
    try {
      const panel = await ListPanel.open(second);
      await panel.connect('Demo cluster');
      for (const each of [first, panel]) {
        await each.connect('held');
        await each.run({ labels: '', limit: '500' });
      }
      held = new Promise((resolve) => (release = resolve));
      await first.untilEnded(async () => {
        await first.button('Fetch all pages').click();
        await first.footerSays(/^\d+ rows · loading/);
        await panel.untilEnded(async () => {
          await panel.button('Fetch all pages').click();
          await panel.footerSays(/^\d+ rows · loading/);
          await panel.button('Stop').click();
        });
        await panel.footerSays(/^[\d,]+ rows · stopped/);
        await first.footerSays(/^\d+ rows · loading/);
        release();
      });
      expect(await first.footer.innerText()).toMatch(/^2,000 rows · complete/);
    } finally {
      release();
      await second.page.close();
    }
  });

  it('reports all invalid settings in one message, and still lists', async () => {
    const code = workbench();
    const nonsense = {
      'etcdList.connections': 'x',
      'etcdList.deadlineSeconds': -1,
      'etcdList.rangeStream': 'maybe',
      'etcdList.hoverLanguages': {},
      'etcdList.demoPods': 'many',
    };
    code.server.changeSettings(nonsense);
    await allSaid(
      code,
      'The setting etcdList.connections must be a list; it is ignored. (4 more in the log.)',
    );
    await code.screenshot('nonsense');
    await clearNotifications(code);
    const panel = await ListPanel.find(code);
    await panel.run({ limit: '10' });
    expect(await panel.footer.innerText()).toMatch(/^10 of [\d,]+ rows/);
    expect(code.panelErrors).toEqual([]);
    const before = Object.keys(nonsense).map((name) => [name, undefined]);
    code.server.changeSettings(Object.fromEntries(before) as Record<string, undefined>);
  });
});
