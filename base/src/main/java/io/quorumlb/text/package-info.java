/** Text as people write it: files however they were saved, and the word that was probably meant. */
@NullMarked
package io.quorumlb.text;

import org.jspecify.annotations.NullMarked;
