/** The releases that `TEST_RELEASES` chooses for this run: `newest`, `older`, or all without it. */
export function chosenReleases(releases, newest) {
  const choice = process.env.TEST_RELEASES;
  return releases.filter((release) => !choice || (release === newest) === (choice === 'newest'));
}
