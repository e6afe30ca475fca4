/** The button that fetches a list's next page. */
import type { VNode } from 'preact';
import type { Controller } from '../../controller';
import { Button } from '../controls/toolkit';

interface NextPageProps {
  readonly controller: Controller;
  readonly disabled: boolean;
  /** The run has no token, so its first page comes next. */
  readonly listsAgain?: boolean;
}

export function NextPage({ controller, disabled, listsAgain }: NextPageProps): VNode {
  const text = listsAgain ? 'List again' : 'Next page';
  return (
    <Button
      title={`${text} (Alt+PageDown)`}
      disabled={disabled}
      onClick={() => controller.lists.nextPage()}
    >
      {text}
    </Button>
  );
}
