"""Sends the same seeded steps to the registry and to the program that it replaces, and compares their responses."""
