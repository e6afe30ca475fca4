/** The releases that `TEST_RELEASES` chooses for this run: `main`, `others`, or all without it. */
export function chosenReleases(releases, main) {
  const choice = process.env.TEST_RELEASES;
  return releases.filter((release) => !choice || (release === main) === (choice === 'main'));
}
