export { cellText as cell } from '../../common/text/escape';
export { clipped, shortened } from '../../common/text/shorten';
export { keyText } from '../../kube/print/keyText';
