export { elideMiddle } from '../../common/text/shorten';
export { textWidth } from '../../common/text/width';
