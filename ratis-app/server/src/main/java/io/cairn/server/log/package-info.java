/** Logging of events that a remote party can cause at will. */
@NullMarked
package io.cairn.server.log;

import org.jspecify.annotations.NullMarked;
