/**
 * Backups in Amazon S3 or a compatible object store. {@link dev.logkv.Backup#at} finds this module
 * by itself.
 */
@NullMarked
package dev.logkv.s3;

import org.jspecify.annotations.NullMarked;
