import { describe, expect, it } from 'vitest';
import { makeShim } from '#client/terminal/shim';

const HEAD = '@echo off\r\nsetlocal DisableDelayedExpansion\r\nset ELECTRON_RUN_AS_NODE=1\r\n';

describe('on Windows', () => {
  it('quotes ASCII paths and doubles their percent signs', () => {
    expect(makeShim('win32', 'C:\\100% code\\Code.exe', 'C:\\R&D (x)!\\main.js')).toEqual({
      fileName: 'etcd-list.cmd',
      content: `${HEAD}"C:\\100%% code\\Code.exe" "C:\\R&D (x)!\\main.js" %*\r\n`,
      env: {},
    });
  });

  it.each(['Jürgen', '山田 太郎', 'Zoë & 50%PATH%!', '😀'])(
    'passes the paths of the profile %s in variables',
    (user) => {
      const node = `C:\\Users\\${user}\\AppData\\Local\\Code.exe`;
      const main = `C:\\Users\\${user}\\.vscode\\main.js`;
      expect(makeShim('win32', node, main)).toEqual({
        fileName: 'etcd-list.cmd',
        content: `${HEAD}"%ETCD_LIST_NODE%" "%ETCD_LIST_MAIN%" %*\r\n`,
        env: { ETCD_LIST_NODE: node, ETCD_LIST_MAIN: main },
      });
    },
  );

  it('uses variables if only one path is not ASCII', () => {
    const { content } = makeShim('win32', 'C:\\Program Files\\Code.exe', 'C:\\Jürgen\\main.js');
    expect(content).toBe(`${HEAD}"%ETCD_LIST_NODE%" "%ETCD_LIST_MAIN%" %*\r\n`);
  });
});
