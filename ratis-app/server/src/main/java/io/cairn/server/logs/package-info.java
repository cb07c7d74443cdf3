/** The service for logs: appends, pages of records, and readers that wait at the end of a log. */
@NullMarked
package io.cairn.server.logs;

import org.jspecify.annotations.NullMarked;
