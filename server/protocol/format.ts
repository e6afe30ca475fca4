export { cellText as visible } from '../common/text/escape';
export { bytesText as bytes, counted, mebibytes } from '../common/text/numbers';
export { roughBytes, thousands } from '../common/text/numbers';
export { labelsText, receiptKeyText as keyText, rowCountText } from '../common/text/rows';
export { age, duration, timeOfDay } from '../common/text/time';
