/** User-supplied text: files in any Unicode encoding, spelling suggestions, PEM keys and join tokens. */
@NullMarked
package io.quorumlb.text;

import org.jspecify.annotations.NullMarked;
