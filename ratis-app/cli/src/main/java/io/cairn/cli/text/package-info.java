/**
 * The output of the commands, including etcdctl's formats, tables, JSON, and errors with their exit codes. Start with
 * {@code Console} for output and {@code CliException} for errors.
 */
@NullMarked
package io.cairn.cli.text;

import org.jspecify.annotations.NullMarked;
