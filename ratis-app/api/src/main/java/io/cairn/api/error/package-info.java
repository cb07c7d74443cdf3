/** The errors that peers send and clients recognize. Start with {@link io.cairn.api.error.ApiError}. */
@NullMarked
package io.cairn.api.error;

import org.jspecify.annotations.NullMarked;
