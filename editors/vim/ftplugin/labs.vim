" Comment syntax.
setlocal commentstring=#\ %s
setlocal comments=:#
