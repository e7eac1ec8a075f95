/** The priorities of the tables that several features use, one class per table. */
@NullMarked
package io.quorumlb.ovs.pipeline.priority;

import org.jspecify.annotations.NullMarked;
