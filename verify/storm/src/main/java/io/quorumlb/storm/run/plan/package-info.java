/** The schedule of a storm, as a pure function of its seed. */
@NullMarked
package io.quorumlb.storm.run.plan;

import org.jspecify.annotations.NullMarked;
