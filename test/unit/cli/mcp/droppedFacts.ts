/** What the terminal prints, and MCP or `-o json` may lack. Keep this table short, and each pattern narrow. */

interface DroppedFact {
  /** Matches a line of the terminal. */
  readonly text: RegExp;
  readonly from: readonly ('MCP' | 'JSON')[];
  readonly why: string;
}

const BOTH = ['MCP', 'JSON'] as const;

export const DROPPED_FACTS: readonly DroppedFact[] = [
  {
    text: /^\d+ more (?:rows?|notes?|cheaper ways?)\b|^--verbose (?:shows the evidence|also lists)|^note: add -o kubectl/,
    from: BOTH,
    why: 'It says how to see more on a screen. JSON has it all, and MCP counts the rows that it cuts.',
  },
  {
    text: /^[\d,]+ requests\b.* UTC \(|^ {4}(?:get|list|watch|create|update|patch|delete) |^ {4}\S+ with \d+ write requests\)$/,
    from: BOTH,
    why: "audit's totals, and a table row that wraps. The same figures are in total, from, to and callers.",
  },
  {
    text: /^Load estimates the API server's seconds of work/,
    from: BOTH,
    why: "It explains two headers of audit's table.",
  },
  {
    text: /^Without a cache, the API server would ask etcd for|^Pages that the API server read from etcd/,
    from: BOTH,
    why: 'The title of the bars, which only a terminal draws.',
  },
  {
    text: /^Under API Priority and Fairness, reading one object takes 1 seat\./,
    from: BOTH,
    why: "It gives a scale for the request's seats, which are in costLines.",
  },
  {
    text: /^note: to see how many keys and bytes the lists read, add --endpoints/,
    from: BOTH,
    why: "It is about columns of audit's table. The tool reads only files.",
  },
  {
    text: / to the API server · | fetched : |^This tool sent |^with a fixed page size of | · read as a stream$/,
    from: ['MCP'],
    why: 'The receipt in words. The field receipt has its figures.',
  },
  {
    text: /; next page \(add --follow|^ {2}etcd-list get .* --continue=/,
    from: BOTH,
    why: 'The command for the next page. MCP has receipt.continue, and with -o json, the command has that flag.',
  },
  {
    text: /^error: the snapshot is damaged, so/,
    from: ['MCP'],
    why: 'It explains the exit code. The warning before it names the damage, and what may be missing.',
  },
  {
    text: /add --kubernetes-version$|: add --context NAME to measure| not checked: add --helm$/,
    from: ['MCP'],
    why: 'The tool has no such flag. The doubt stays: the assumed version, the unknown figures, the unchecked selectors.',
  },
  {
    text: /^no \S+ found \(add --verbose to test each term of the selector\)$/,
    from: ['MCP'],
    why: 'The tool has no such flag. Its own message says that nothing was found.',
  },
  {
    text: /^Without counts, our guess for the costliest: |^### line \d+: |^For Kubernetes since /,
    from: BOTH,
    why: "The lines that lead a script's table. Each entry has its line, loop, way and server, and MCP has the costliest first.",
  },
  {
    text: /^No price, so not compared: lines? /,
    from: BOTH,
    why: "It limits the headline of a script's table. Each of these lines has an entry that says why it has no price.",
  },
  {
    text: /^\S+: .* has a finding$/,
    from: ['MCP'],
    why: 'It only points to one of the findings.',
  },
];
