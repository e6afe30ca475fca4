/** Breaks up each `$(x)` in a label, which VS Code would draw as an icon. */
export function withoutIcons(text: string): string {
  return text.replaceAll('$(', '$ (');
}
