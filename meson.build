# Builds the library for projects that use meson (docs/using.md). The Makefile defines the sources and does the work.
project('dmonitor', 'c', meson_version: '>=1.0', license: 'MIT',
  version: run_command('awk', '/define DMONITOR_VERSION/ { gsub(/"/, ""); print $3 }', 'monitor/dmonitor.h',
    check: true).stdout().strip())

# make cannot handle spaces in paths. A relative path avoids any spaces in the common parent directories.
source = meson.current_source_dir()
build = run_command('realpath', '--relative-to', source, meson.current_build_dir(), check: true).stdout().strip()

# -w hides warnings, which concern only dmonitor's developers. MAKEFLAGS is unset to ignore an enclosing make's variables.
flags = '-O2 -g ' + ' '.join(get_option('c_args')) + ' -w'
configure_file(output: 'flags', configuration: {'flags': flags})
make = [find_program('env'), '-u', 'MAKEFLAGS', find_program('make'), '-s', '-j4', '-C', source, 'B=' + build,
  'CC=' + ' '.join(meson.get_compiler('c').cmd_array()), 'AR=' + find_program('ar').full_path(), 'CFLAGS=' + flags,
  'LDFLAGS=' + ' '.join(get_option('c_link_args'))]
headers = run_command(make, 'headers', check: false)
if headers.returncode() != 0
  error(headers.stderr())
endif

# A parent project links the library statically. Only a standalone build creates the shared library and installs it.
libraries = ['libdmonitor.a']
wanted = [build / 'libdmonitor.a']
if not meson.is_subproject()
  libraries += 'libdmonitor.so'
  wanted += build / 'libdmonitor.so'
  meson.add_install_script(make, 'install-lib', 'PREFIX=' + get_option('prefix'), 'LIBDIR=' + get_option('libdir'))
endif
library = custom_target(output: libraries, command: [make, wanted], build_always_stale: true, build_by_default: true)

dmonitor_dep = declare_dependency(link_with: library[0], include_directories: include_directories('include', is_system: true),
  link_args: ['-lzmq', '-lcjson', '-lm', '-pthread'])
meson.override_dependency('dmonitor', dmonitor_dep)
