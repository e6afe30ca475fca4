/** The button that fetches a list's next page. */
import type { VNode } from 'preact';
import type { Controller } from '../../controller';
import { Button } from '../../toolkit';

interface NextPageProps {
  readonly controller: Controller;
  readonly disabled: boolean;
}

export function NextPage({ controller, disabled }: NextPageProps): VNode {
  return (
    <Button
      title="Next page (Alt+PageDown)"
      disabled={disabled}
      onClick={() => controller.lists.nextPage()}
    >
      Next page
    </Button>
  );
}
