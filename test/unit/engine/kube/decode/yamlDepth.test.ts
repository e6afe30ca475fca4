import { expect, it } from 'vitest';
import { podContainers } from '#engine/sources/import/podFlags';
import { MAX_YAML_DEPTH } from '#engine/kube/decode/yamlDepth';
import { parseEncryptionConfig } from '#engine/kube/encryption/configFile';
import { YamlQueryFile } from '#selectors/language/query/yamlQueryFile';
import { parseYaml } from '#selectors/language/yaml/parseYaml';

it.each(['[', '{a: ', '- ', '? '])(
  'refuses deep nesting of %j before the stack overflows',
  (level) => {
    const text = level.repeat(MAX_YAML_DEPTH + 1);
    expect(parseYaml(text)).toBe('too deep');
    expect(new YamlQueryFile(text).isComplete()).toBe(false);
    expect(() => podContainers(text)).toThrow('nested too deeply');
    expect(() => parseEncryptionConfig(text)).toThrow('nested too deeply');
    expect(parseYaml(level.repeat(MAX_YAML_DEPTH - 2))).toHaveLength(1);
  },
);
