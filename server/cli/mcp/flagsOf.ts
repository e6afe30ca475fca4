/** `--name=value` for each value that is given. In this form, no value can become another flag. */
export const flagsOf = (values: Readonly<Record<string, string | number | undefined>>): string[] =>
  Object.entries(values).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : `--${name}=${value}`,
  );
