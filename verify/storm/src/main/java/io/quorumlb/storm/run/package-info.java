/** Runs a storm in the lab, from the command line to the restored lab. */
@NullMarked
package io.quorumlb.storm.run;

import org.jspecify.annotations.NullMarked;
