/** Tables 120 and 121: the listeners' allow and deny lists. */
@NullMarked
package io.quorumlb.ovs.pipeline.filter;

import org.jspecify.annotations.NullMarked;
