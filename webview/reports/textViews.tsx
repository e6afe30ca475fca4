/** The sentences of a report: evidence, advice and notes. */
import type { VNode } from 'preact';
import { useId, useState } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import type { Advice } from '#protocol/reports/report';

interface TextsProps {
  readonly texts: readonly string[];
}

export function Paragraphs({ texts }: TextsProps): VNode {
  return (
    <>
      {texts.map((text) => (
        <p>{cellText(text)}</p>
      ))}
    </>
  );
}

export function Notes({ texts }: TextsProps): VNode {
  return (
    <div class="notes">
      <Paragraphs texts={texts} />
    </div>
  );
}

export function Bullets({ texts }: TextsProps): VNode | null {
  if (texts.length === 0) return null;

  return (
    <ul class="bullets">
      {texts.map((text) => (
        <li>{cellText(text)}</li>
      ))}
    </ul>
  );
}

interface AdviceProps {
  readonly advice: Advice;
  /** Without it, commands have no Copy button. */
  readonly onCopy?: ((advice: Advice) => void) | undefined;
}

export function AdviceView({ advice, onCopy }: AdviceProps): VNode {
  const { text, commands = [] } = advice;
  const id = useId();
  const [isCopied, setCopied] = useState(false);
  const copy = (): void => {
    onCopy?.(advice);
    setCopied(true);
  };

  return (
    <div class="advice">
      <p id={id}>{cellText(text)}</p>
      {commands.length > 0 && (
        <div class="command">
          <pre>{commands.map(cellText).join('\n')}</pre>
          {onCopy && (
            <button aria-describedby={id} onClick={copy} onBlur={() => setCopied(false)}>
              {isCopied ? 'Copied' : 'Copy'}
            </button>
          )}
        </div>
      )}
    </div>
  );
}
