/** Expands a service into configuration objects, and finds them again. Clients and nodes share it. */
@NullMarked
package io.quorumlb.service;

import org.jspecify.annotations.NullMarked;
