/** Tables 50 to 67 and 92 to 99: the translation of {@code source_nat} pools, and the copies of their connections. */
@NullMarked
package io.quorumlb.ovs.pipeline.sourcenat;

import org.jspecify.annotations.NullMarked;
