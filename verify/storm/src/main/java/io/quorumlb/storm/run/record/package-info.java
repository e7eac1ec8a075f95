/** The threads of a storm, and their access to its history and clock. */
@NullMarked
package io.quorumlb.storm.run.record;

import org.jspecify.annotations.NullMarked;
