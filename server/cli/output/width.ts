export { elideMiddle } from '../../common/text/shorten';
export { padEnd, padStart, textWidth } from '../../common/text/width';
