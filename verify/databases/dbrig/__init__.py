"""Compares a single-primary pool with HAProxy in front of real databases."""
