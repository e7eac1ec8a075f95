/** Health monitor settings: probe types and expected responses. */
@NullMarked
package io.quorumlb.consensus.monitor;

import org.jspecify.annotations.NullMarked;
