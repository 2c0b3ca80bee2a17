# Prints this node's sandbox image. Changes nothing.
# Needs: test-pods
sandbox_image
