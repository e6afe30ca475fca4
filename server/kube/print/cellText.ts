export { cellText } from '../../common/text/escape';
