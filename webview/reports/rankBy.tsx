import type { VNode } from 'preact';

interface RankByProps<T> {
  readonly choices: readonly { value: T; title: string; isDisabled?: boolean }[];
  readonly chosen: T;
  readonly onChoose: (value: T) => void;
}

/** The choice of the figure that orders a table and draws its bars. */
export function RankBy<T>({ choices, chosen, onChoose }: RankByProps<T>): VNode {
  return (
    <div class="rank-by" role="radiogroup" aria-labelledby="rank-by">
      <span id="rank-by">Rank by</span>
      {choices.map(({ value, title, isDisabled }) => (
        <label key={title}>
          <input
            type="radio"
            name="rank"
            checked={value === chosen}
            disabled={isDisabled}
            onChange={() => onChoose(value)}
          />
          {title}
        </label>
      ))}
    </div>
  );
}
