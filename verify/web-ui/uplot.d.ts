/** The types of /page/uplot.js, which the node serves from a WebJar. The npm package has the same version. */
export { default } from 'uplot';
