/** The users' logs: records at consecutive positions, and their retention. */
@NullMarked
package io.cairn.store.logs;

import org.jspecify.annotations.NullMarked;
