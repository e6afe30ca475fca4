/** The places where a command can appear. */
import { views } from '../../server/protocol/names';
import type { ViewName } from './names';

export const MENUS = [
  'editor/title/run',
  'terminal/context',
  'editor/context',
  'view/title',
  'view/item/context',
  'explorer/context',
  'editor/title',
  'editor/title/context',
  'file/newFile',
] as const;
type Menu = (typeof MENUS)[number];

export interface MenuItem {
  readonly menu: Menu;
  /** VS Code sorts a menu by group, then by the number after `@`, then by title. */
  readonly group: string;
  readonly when: string | undefined;
}

export const inMenu = (menu: Menu, group: string, when?: string): MenuItem => ({
  menu,
  group,
  when,
});

function inView(view: ViewName, when?: string): string {
  const isView = `view == ${views[view]}`;
  return when === undefined ? isView : `${isView} && ${when}`;
}

/** The group `navigation` makes a button. */
export const inViewTitle = (view: ViewName, group: string, when?: string): MenuItem =>
  inMenu('view/title', group, inView(view, when));

/** The group `inline` makes a button. */
export const onRow = (view: ViewName, group: string, when?: string): MenuItem =>
  inMenu('view/item/context', group, inView(view, when));
