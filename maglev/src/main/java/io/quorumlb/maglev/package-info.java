/** Maglev slot tables, which assign slots to members. Pure: results depend only on the arguments. */
@NullMarked
package io.quorumlb.maglev;

import org.jspecify.annotations.NullMarked;
