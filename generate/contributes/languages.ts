/** The language of query files, and how editors treat our other files. */
import { pages, queryLanguage } from '../../server/protocol/names';
import { Text } from './texts';

const asset = (name: string): string => `./client/assets/${name}`;

const RESULTS_LANGUAGE = 'etcdlist-results';

export const languageContributions = {
  languages: [
    {
      id: queryLanguage,
      aliases: [new Text('language.etcdlist', 'etcd LIST query')],
      extensions: ['.etcdlist'],
      configuration: asset('etcdlist.language-configuration.json'),
      icon: { light: asset('icon-light.svg'), dark: asset('icon-dark.svg') },
    },
    // Without an alias, VS Code does not offer the language for other files.
    { id: RESULTS_LANGUAGE, aliases: [], filenamePatterns: [`**${pages.folder}/* results.txt`] },
  ],
  // A language's default beats the user's own general setting, so only our languages get one.
  configurationDefaults: {
    'workbench.editorAssociations': { 'etcd-list-rule:/**/*.md': 'vscode.markdown.preview.editor' },
    [`[${queryLanguage}]`]: {
      'editor.snippetSuggestions': 'none',
      'editor.wordBasedSuggestions': 'off',
    },
    [`[${RESULTS_LANGUAGE}]`]: {
      // VS Code would frame each dash that stands for an unknown figure.
      'editor.unicodeHighlight.ambiguousCharacters': false,
      // The table needs the room, and has the line numbers of the query file.
      'editor.minimap.enabled': false,
      'editor.lineNumbers': 'off',
    },
  },
  grammars: [
    {
      language: queryLanguage,
      scopeName: 'source.etcdlist',
      path: asset('etcdlist.tmLanguage.json'),
    },
    {
      language: RESULTS_LANGUAGE,
      scopeName: 'text.etcdlist-results',
      path: asset('etcdlist.results.tmLanguage.json'),
    },
  ],
  snippets: [{ language: queryLanguage, path: asset('etcdlist.snippets.json') }],
  yamlValidation: [
    { fileMatch: ['*.etcdlist.yaml', '*.etcdlist.yml'], url: asset('etcdlist.query.schema.json') },
    {
      fileMatch: ['.etcd-list.yaml', '.etcd-list.yml'],
      url: asset('etcdlist.project.schema.json'),
    },
  ],
};
