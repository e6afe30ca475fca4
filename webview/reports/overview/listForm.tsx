/** Starts a list. The panel checks the query, and has its other options. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { MAX_NAME_LENGTH } from '#protocol/messages/schema';

type List = Readonly<Record<'resource' | 'namespace' | 'labelSelector', string>>;

interface ListFormProps {
  /** The form has it until the user types another. */
  readonly namespace: string;
  readonly onRun: (list: List) => void;
}

export function ListForm({ namespace, onRun }: ListFormProps): VNode {
  const [typed, setTyped] = useState<Partial<List>>({});
  const list: List = { resource: 'pods', namespace, labelSelector: '', ...typed };
  const run = (event: Event): void => {
    event.preventDefault();
    onRun({ ...list, resource: list.resource.trim(), namespace: list.namespace.trim() });
  };

  const field = (name: keyof List, label: string, placeholder?: string): VNode => (
    <label>
      {label}
      <input
        value={list[name]}
        placeholder={placeholder}
        required={name === 'resource'}
        maxLength={name === 'labelSelector' ? undefined : MAX_NAME_LENGTH}
        spellcheck={false}
        onInput={({ currentTarget }) => setTyped({ ...typed, [name]: currentTarget.value })}
      />
    </label>
  );
  return (
    <form onSubmit={run}>
      {field('resource', 'Resource')}
      {field('namespace', 'Namespace', 'all namespaces')}
      {field('labelSelector', 'Labels', 'app=nginx')}
      <div class="actions">
        <button class="primary">Run</button>
      </div>
    </form>
  );
}
