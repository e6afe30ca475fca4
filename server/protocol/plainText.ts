export { hasControls, plainText } from '../common/text/escape';
