/** The events of a storm and their file format. */
@NullMarked
package io.quorumlb.storm.history;

import org.jspecify.annotations.NullMarked;
